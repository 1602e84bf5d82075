// The address is the state of navigation: links work in new tabs, and so does the back button.
import { AnchorHTMLAttributes, MouseEvent, useSyncExternalStore } from "react";

const listeners = new Set<() => void>();
const notify = (): void => listeners.forEach((listener) => listener());
addEventListener("popstate", notify);

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function navigate(to: string, { replace = false } = {}): void {
  if (replace) {
    history.replaceState(null, "", to);
  } else {
    history.pushState(null, "", to);
    scrollTo(0, 0);
  }
  notify();
}

export function usePath(): string {
  return useSyncExternalStore(subscribe, () => location.pathname);
}

/** One parameter of the address, "" if absent. Setting it adds no step to the history. */
export function useParameter(name: string): [string, (value: string) => void] {
  const read = (): string => new URLSearchParams(location.search).get(name) ?? "";
  const write = (value: string): void => {
    const address = new URL(location.href);
    if (value) address.searchParams.set(name, value);
    else address.searchParams.delete(name);
    navigate(address.pathname + address.search, { replace: true });
  };
  return [useSyncExternalStore(subscribe, read), write];
}

/**
 * The parts of `path` where `pattern` has a `:name`, or null if it does not fit. A part has only
 * the characters of ids and names, so that it is safe in the address of a request.
 */
export function match(pattern: string, path: string): string[] | null {
  const wanted = pattern.split("/").filter(Boolean);
  const given = path.split("/").filter(Boolean);
  const isOpen = (index: number): boolean => wanted[index]?.startsWith(":") ?? false;
  const fits = (part: string, index: number): boolean =>
    isOpen(index) ? /^\w[\w.:-]*$/.test(part) : part === wanted[index];
  if (wanted.length !== given.length || !given.every(fits)) return null;
  return given.filter((_, index) => isOpen(index));
}

type LinkProps = { to: string } & Omit<AnchorHTMLAttributes<HTMLAnchorElement>, "href" | "onClick">;

export function Link({ to, ...rest }: LinkProps): JSX.Element {
  const follow = (event: MouseEvent): void => {
    if (event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(to);
  };
  return <a href={to} onClick={follow} {...rest} />;
}
