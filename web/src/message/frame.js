// Speaks to the page around the frame of a message. The frame has an origin of its own and may load nothing but images.
(() => {
  const root = document.documentElement;
  const tell = (message) => parent.postMessage(message, "*");
  let last = "";
  const measure = () => {
    const height = Math.ceil(document.body.getBoundingClientRect().height);
    const width = document.body.scrollWidth;
    if (last !== height + "x" + width) {
      last = height + "x" + width;
      tell({ type: "height", height, width });
    }
  };
  new ResizeObserver(measure).observe(document.body);
  // An element with the id "addEventListener" would hide the window's function.
  onresize = measure;
  onload = () => {
    measure();
    // The page offers every part as a file but those that are visible within the HTML. A picture between texts is a file too.
    const isAlone = (image) => image.matches("body > div > p:only-child > img:only-child") && !image.parentNode.textContent;
    const shown = [...document.querySelectorAll('img[src*="/inline/"]')].filter((image) =>
      image.naturalWidth > 0 && image.getClientRects().length > 0 && !isAlone(image));
    tell({ type: "shown", blobs: shown.map((image) => image.src.split("/").pop()) });
  };
  document.addEventListener("load", measure, true);

  // A link that shows one host and leads to another says so.
  const named = (text) => (/^\s*(?:https?:\/\/)?((?:[\w-]+\.)+[a-z]{2,})(?:[/:?#]\S*)?\s*$/i.exec(text) || [])[1];
  const bare = (host) => host.toLowerCase().replace(/^www\./, "");
  for (const link of document.querySelectorAll('a[href^="http"]')) {
    const shown = named(link.textContent);
    if (shown && bare(shown) !== bare(link.hostname)) {
      const host = document.createElement("span");
      // No style sheet of the message can hide it.
      host.style.cssText = "all:initial!important;display:inline!important;color:#a50e0e!important;" +
        "font:12px system-ui,sans-serif!important";
      host.textContent = " [" + link.hostname + "]";
      link.append(host);
    }
    if (!link.title) link.title = link.href;
  }

  document.addEventListener("click", (event) => {
    const link = event.target instanceof Element && event.target.closest('a[href^="mailto:"]');
    if (link) {
      event.preventDefault();
      tell({ type: "mailto", href: link.href });
    }
  });
  document.addEventListener("keydown", ({ key, shiftKey, ctrlKey, altKey, metaKey }) =>
    tell({ type: "key", key, shiftKey, ctrlKey, altKey, metaKey }));

  tell({ type: "blocked", count: Number(root.dataset.blocked) });
  measure();
})();
