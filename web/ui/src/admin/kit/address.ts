/** The address in text copied from a header or a link, such as `Ann <ann@example.org>`. Other text stays. */
export const bareAddress = (text: string) =>
  (/<([^<>]+)>/.exec(text)?.[1] ?? text).trim().replace(/^mailto:/i, "");
