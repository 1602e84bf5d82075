import { MouseEvent, ReactNode, useEffect, useRef, useState } from "react";
import { Button } from "./Button";
import { Logo } from "./Logo";
import { Link, usePath } from "./router";
import { Destination, ShortcutHelp, useShortcuts } from "./shortcuts";

export interface NavigationGroup {
  title?: string;
  items: readonly Destination[];
}

interface ShellProps {
  /** Below "Sunny": the account or the cluster. */
  name: string;
  navigation: readonly NavigationGroup[];
  /** Above every page. `/` focuses the first `<input type="search">` of the document. */
  top?: ReactNode;
  /** Below the navigation: the person who is signed in. */
  foot?: ReactNode;
  children: ReactNode;
}

/** The destination with the longest address that `path` lies below. */
function currentOf(destinations: readonly Destination[], path: string): Destination | undefined {
  return destinations
    .filter(({ to }) => `${path}/`.startsWith(to.endsWith("/") ? to : `${to}/`))
    .sort((one, other) => other.to.length - one.to.length)[0];
}

/** So many rows, links and titles, fit a browser's window on a screen 720 pixels high. */
const ROWS_MAX = 19;

interface NavigationProps {
  groups: readonly NavigationGroup[];
  current: Destination | undefined;
}

/** With too many rows, one titled group is open at a time: at first that of the current page. */
function Navigation({ groups, current }: NavigationProps): JSX.Element {
  const shown = groups.filter(({ items }) => items.length > 0);
  const rows = shown.reduce((sum, { title, items }) => sum + items.length + (title ? 1 : 0), 0);
  const own = shown.find(({ items }) => items.some((item) => item === current))?.title;
  const [open, setOpen] = useState(own);
  useEffect(() => {
    if (own) setOpen(own);
  }, [own, current?.to]);
  const folds = rows > ROWS_MAX;
  const heading = (title: string): JSX.Element => folds
    ? (
      <button
        type="button"
        className="side-fold"
        aria-expanded={title === open}
        onClick={() => setOpen(title === open ? undefined : title)}
      >
        {title}
      </button>
    )
    : <p className="side-group">{title}</p>;
  return (
    <nav aria-label="Main">
      {shown.map(({ title, items }, index) => (
        <div key={index}>
          {title && heading(title)}
          <ul hidden={folds && !!title && title !== open}>
            {items.map((item) => (
              <li key={item.to}>
                <Link to={item.to} aria-current={item === current ? "page" : undefined}>
                  {item.label}
                </Link>
              </li>
            ))}
          </ul>
        </div>
      ))}
    </nav>
  );
}

export function Shell({ name, navigation, top, foot, children }: ShellProps): JSX.Element {
  const path = usePath();
  const [isMenuOpen, setMenuOpen] = useState(false);
  const [isHelpOpen, setHelpOpen] = useState(false);
  const main = useRef<HTMLElement>(null);
  const shownPath = useRef(path);
  const destinations = navigation.flatMap(({ items }) => items);
  const current = currentOf(destinations, path);
  useShortcuts(destinations, () => setHelpOpen(true));

  // A new page begins for the keyboard and for screen readers where it begins for the eye.
  useEffect(() => {
    if (shownPath.current === path) return;
    shownPath.current = path;
    setMenuOpen(false);
    if (!document.activeElement?.matches("input")) main.current?.focus({ preventScroll: true });
  }, [path]);

  const skip = (event: MouseEvent): void => {
    event.preventDefault();
    main.current?.focus();
  };

  return (
    <div className="shell">
      <header className={isMenuOpen ? "side open" : "side"}>
        <a className="skip" href="#main" onClick={skip}>Skip to content</a>
        <div className="side-head">
          <Logo />
          <div className="side-name"><strong>Sunny</strong><span>{name}</span></div>
          <Button aria-expanded={isMenuOpen} onClick={() => setMenuOpen(!isMenuOpen)}>Menu</Button>
        </div>
        <div className="side-body">
          <Navigation groups={navigation} current={current} />
          <div className="side-foot">
            {foot}
            <button type="button" className="side-action" onClick={() => setHelpOpen(true)}>
              Shortcuts <kbd>?</kbd>
            </button>
          </div>
        </div>
      </header>
      <div className="content">
        {top && <section className="top" aria-label="Tools">{top}</section>}
        <main id="main" ref={main} tabIndex={-1}>{children}</main>
      </div>
      {isHelpOpen && (
        <ShortcutHelp destinations={destinations} onClose={() => setHelpOpen(false)} />
      )}
    </div>
  );
}
