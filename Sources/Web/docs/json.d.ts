// The build writes openapi.json, and description.ts gives it its type.
declare module "*.json" {
  const value: unknown;
  export default value;
}
