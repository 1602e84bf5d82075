// The OpenAPI description, as resources with their routes.
import json from "./openapi.json";

interface Referable {
  $ref?: string;
  description?: string;
}

export interface Schema extends Referable {
  type?: string | string[];
  properties?: Record<string, Schema>;
  required?: string[];
  items?: Schema;
  anyOf?: Schema[];
  enum?: unknown[];
  const?: unknown;
  default?: unknown;
  minimum?: number;
  maximum?: number;
  maxLength?: number;
  maxItems?: number;
}

interface Parameter extends Referable {
  name: string;
  in: string;
  required?: boolean;
  schema: Schema;
}

interface Example extends Referable {
  value: unknown;
}

interface Body extends Referable {
  content?: Record<string, { schema?: Schema; examples?: Record<string, Example> }>;
}

interface Operation {
  operationId: string;
  summary: string;
  description?: string;
  tags: string[];
  parameters?: Parameter[];
  requestBody?: Body;
  responses: Record<string, Body>;
  "x-permission"?: string;
  "x-manual"?: string[];
  "x-codeSamples": [{ source: string }];
}

interface Description {
  info: { version: string; description: string };
  "x-tagGroups": { name: string; tags: string[] }[];
  paths: Record<string, Record<string, Operation>>;
  components: Record<string, Record<string, Referable>>;
}

export const description = json as Description;

/** A parameter of a request, or a field of an object. */
export interface Member {
  name: string;
  schema: Schema;
  isRequired: boolean;
}

export interface Route {
  method: string;
  path: string;
  operation: Operation;
  parameters: Member[];
  address: string;
}

export function nameOf({ $ref }: Referable): string | undefined {
  return $ref?.split("/")[3];
}

/** Follows references. A description beside a reference wins over the target's. */
export function resolved<T extends Referable>(part: T): T {
  const { $ref, ...own } = part;
  if (!$ref) return part;
  const [, , kind = "", name = ""] = $ref.split("/");
  return resolved({ ...description.components[kind]?.[name], ...own } as T);
}

export function membersOf(schema: Schema): Member[] {
  const { properties = {}, required = [] } = resolved(schema);
  return Object.entries(properties).map(([name, member]) => (
    { name, schema: member, isRequired: required.includes(name) }
  ));
}

export function contentOf(body: Body | undefined): { schema?: Schema; example?: unknown } {
  const [content] = Object.values(resolved(body ?? {}).content ?? {});
  const [example] = Object.values(content?.examples ?? {});
  return { schema: content?.schema, example: example && resolved(example).value };
}

/** Those of the path, the query and the body, the required ones first. */
function parametersOf(operation: Operation): Member[] {
  const named = (operation.parameters ?? []).map(resolved)
    .filter((parameter) => parameter.in !== "header")
    .map(({ name, schema, required = false, description: text }) => (
      { name, schema: text ? { ...schema, description: text } : schema, isRequired: required }
    ));
  return [...named, ...membersOf(contentOf(operation.requestBody).schema ?? {})]
    .sort((one, other) => Number(other.isRequired) - Number(one.isRequired));
}

export const addressOf = (tag: string): string => `/docs/${tag.toLowerCase().replace(/ /g, "_")}`;

export const routes: Route[] = Object.entries(description.paths).flatMap(([path, item]) =>
  Object.entries(item).filter(([key]) => key !== "parameters").map(([method, operation]) => ({
    method: method.toUpperCase(),
    path,
    operation,
    parameters: parametersOf(operation),
    address: `${addressOf(operation.tags[0] ?? "")}#${operation.operationId}`,
  })));

/** The routes that have every word in their title, address or parameters; titles first. */
export function search(text: string): Route[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  const hasAll = (texts: string[]): boolean =>
    words.every((word) => texts.some((one) => one.toLowerCase().includes(word)));
  const head = (route: Route): string[] => [route.operation.summary, route.method, route.path];
  const near = routes.filter((route) => hasAll(head(route)));
  const far = routes.filter((route) =>
    !near.includes(route) && hasAll([...head(route), ...route.parameters.map(({ name }) => name)]));
  return [...near, ...far];
}
