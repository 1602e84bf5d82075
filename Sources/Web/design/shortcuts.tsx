// Keys of the whole console. They rest while a field has the focus or a dialog is open, and can
// be turned off, as single letters get in the way of speech input.
import { Fragment, useEffect, useRef, useState } from "react";
import { Button } from "./Button";
import { Dialog, DialogActions } from "./Dialog";
import { Check } from "./Field";
import { navigate } from "./router";

export interface Destination {
  to: string;
  label: string;
  /** The letter that jumps here after `g`. */
  key?: string;
}

const OFF = "sunny.shortcuts-off";
/** Long enough for one finger, short enough that a stray `g` is forgotten. */
const JUMP_MS = 1500;

const searchField = (): HTMLInputElement | null => document.querySelector("input[type=search]");

function moveInRows(step: number): void {
  const links = Array.from(document.querySelectorAll<HTMLElement>(".row-link"));
  const now = links.findIndex((link) => link === document.activeElement);
  links[now < 0 ? 0 : now + step]?.focus();
}

function isForShortcuts(event: KeyboardEvent): boolean {
  if (event.ctrlKey || event.metaKey || event.altKey || localStorage.getItem(OFF)) return false;
  const isTyping = document.activeElement?.matches("input, textarea, select");
  return !isTyping && !document.querySelector("dialog[open]");
}

export function useShortcuts(destinations: readonly Destination[], showHelp: () => void): void {
  // Outlives a render between the two keys.
  const jumpUntil = useRef(0);
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (!isForShortcuts(event)) return;
      const isJump = event.timeStamp < jumpUntil.current;
      const destination = isJump && destinations.find(({ key }) => key === event.key);
      jumpUntil.current = 0;
      if (destination) navigate(destination.to);
      else if (event.key === "g") jumpUntil.current = event.timeStamp + JUMP_MS;
      else if (event.key === "?") showHelp();
      else if (event.key === "/" && searchField()) searchField()?.select();
      else if (event.key === "j" || event.key === "k") moveInRows(event.key === "j" ? 1 : -1);
      else return;
      event.preventDefault();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [destinations, showHelp]);
}

interface HelpProps {
  destinations: readonly Destination[];
  onClose: () => void;
}

export function ShortcutHelp({ destinations, onClose }: HelpProps): JSX.Element {
  const [isOn, setOn] = useState(!localStorage.getItem(OFF));
  const turn = (on: boolean): void => {
    if (on) localStorage.removeItem(OFF);
    else localStorage.setItem(OFF, "true");
    setOn(on);
  };
  return (
    <Dialog title="Keyboard shortcuts" onClose={onClose}>
      <dl className="shortcuts">
        {searchField() && <><dt>Search</dt><dd><kbd>/</kbd></dd></>}
        <dt>Next and previous row</dt><dd><kbd>j</kbd> <kbd>k</kbd></dd>
        <dt>This list</dt><dd><kbd>?</kbd></dd>
        {destinations.filter(({ key }) => key).map(({ label, key }) => (
          <Fragment key={key}><dt>{label}</dt><dd><kbd>g</kbd> <kbd>{key}</kbd></dd></Fragment>
        ))}
      </dl>
      <Check label="Use shortcuts" checked={isOn} onChange={({ target }) => turn(target.checked)} />
      <DialogActions><Button onClick={onClose}>Close</Button></DialogActions>
    </Dialog>
  );
}
