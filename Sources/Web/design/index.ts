// The design system: docs/design-system.md. Its styles are in base.css.
export * from "./Badge";
export * from "./Button";
export * from "./Chart";
export * from "./Dialog";
export * from "./Facts";
export * from "./Field";
export * from "./format";
export * from "./Logo";
export * from "./Page";
export * from "./router";
export * from "./Shell";
export * from "./Stat";
export * from "./States";
export * from "./Table";
export * from "./Time";
export * from "./Timeline";
export * from "./usePolling";
export type { Destination } from "./shortcuts";
