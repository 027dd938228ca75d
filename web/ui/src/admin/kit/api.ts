// The client of /api/v1, typed by the description that `npm run types` translates.
import type { components, paths } from "../schema";
import { send } from "./transport";

export type Schema = components["schemas"];

const BASE = "/api/v1";
type Routes = { [P in keyof paths as P extends `${typeof BASE}${infer Rest}` ? Rest : P]: paths[P] };
type Method = "get" | "post" | "put" | "patch" | "delete";
type PathOf<M extends Method> = {
  [P in keyof Routes]: Routes[P] extends Record<M, object> ? P : never;
}[keyof Routes];
type Operation<M extends Method, P extends keyof Routes> = Routes[P] extends Record<M, infer O> ? O : never;
type Json<T> = { content: { "application/json": T } };
type Reply<O> = O extends { responses: { 200: Json<infer T> } } ? T : null;
type Names<P> = P extends `${string}{${infer Name}}${infer Rest}` ? Name | Names<Rest> : never;

interface Input<P, O> {
  path?: Record<Names<P>, string | number>;
  query?: O extends { parameters: { query?: infer Q } } ? Q : never;
  body?: O extends { requestBody?: Json<infer T> } ? T : Blob;
  signal?: AbortSignal;
}

function url(template: string, path: Record<string, string | number>, query: object): string {
  const given = Object.entries(query).filter(([, value]) => (value ?? "") !== "");
  const search = given.length > 0 ? `?${new URLSearchParams(given)}` : "";
  return BASE + template.replace(/\{(\w+)\}/g, (_, name) => encodeURIComponent(path[name])) + search;
}

function method<M extends Method>(name: M) {
  return <P extends PathOf<M>>(template: P, { path, query, ...request }: Input<P, Operation<M, P>> = {}) =>
    send<Reply<Operation<M, P>> | (M extends "get" ? never : null)>(
      name.toUpperCase(),
      url(template as string, path ?? {}, query ?? {}),
      request,
    );
}

/** A change resolves to `null` if an earlier attempt has made it and that response was lost. */
export const api = {
  get: method("get"),
  post: method("post"),
  put: method("put"),
  patch: method("patch"),
  delete: method("delete"),
};
