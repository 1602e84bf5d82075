import { FormEvent, useEffect, useState } from "react";
import { navigate, useParameter } from "../design";
import { addressOf, at } from "./addresses";
import { announce } from "./parts/Toast";

const EXAMPLES = {
  payments: "Search amount, email, last 4 digits, key:value or ID",
  customers: "Search name, email, key:value or ID",
};

/** An id opens its object; any other text is searched in a list. */
export function SearchField({ of }: { of: keyof typeof EXAMPLES }): JSX.Element {
  const [searched] = useParameter("q");
  const [text, setText] = useState(searched);
  useEffect(() => setText(searched), [searched]);

  const search = (event: FormEvent): void => {
    event.preventDefault();
    const q = text.trim();
    if (hasCardNumber(q)) {
      setText("");
      announce("Search by the last four digits of a card, not by its number.");
      return;
    }
    const object = addressOf(q);
    if (object) setText("");
    navigate(object ?? at(q ? `${of}?${new URLSearchParams({ q })}` : of));
    document.querySelector("main")?.focus({ preventScroll: true });
  };
  return (
    <form className="search" role="search" onSubmit={search}>
      <input
        className="input"
        type="search"
        aria-label={`Search ${of}`}
        placeholder={EXAMPLES[of]}
        value={text}
        onChange={({ target }) => setText(target.value)}
        maxLength={500}
        autoComplete="off"
        autoCapitalize="none"
        spellCheck={false}
      />
      <kbd aria-hidden="true">/</kbd>
    </form>
  );
}

/** A search goes into the address and the browser's history, where no card number may be. */
function hasCardNumber(text: string): boolean {
  const runs = text.replace(/(\d)[ -](?=\d)/g, "$1").match(/\b[2-6]\d{12,18}\b/g) ?? [];
  const luhnSum = (digits: string): number => [...digits].reverse().reduce((sum, digit, place) => {
    const value = Number(digit) * (place % 2 + 1);
    return sum + (value > 9 ? value - 9 : value);
  }, 0);
  return runs.some((digits) => luhnSum(digits) % 10 === 0);
}
