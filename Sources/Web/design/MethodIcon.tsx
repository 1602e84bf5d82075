// Icons of card brands and payment methods. They are our own drawings and no trademarks: a card
// with the brand's initial, or a sign for the way in which the payer pays.
import { ReactNode } from "react";

const M = "M11 11.5v-7l3.5 5 3.5-5v7";
const D = "M12 4.5v7h2a3.5 3.5 0 0 0 0-7z";

/** A colour on which white has a contrast of 4.5, and strokes in a box of 24 by 16. */
type Drawing = readonly [colour: string, strokes: string];

const CARDS = new Map<string, Drawing>([
  ["visa", ["#2b4fae", "M11.5 4.5l3 7 3-7"]],
  ["mastercard", ["#c2410c", M]],
  ["amex", ["#0e7490", "M11.5 11.5l3-7 3 7M12.7 9.3h3.6"]],
  ["discover", ["#a16207", D]],
  ["diners", ["#475569", "M9.5 4.5v7h1a3.5 3.5 0 0 0 0-7zM21 4.6a3.5 3.5 0 1 0 0 6.8"]],
  ["jcb", ["#15803d", "M16.5 4.5v4.7a2.3 2.3 0 0 1-4.6 0"]],
  ["unionpay", ["#b91c3c", "M11.8 4.5v4.3a2.7 2.7 0 0 0 5.4 0V4.5"]],
  ["maestro", ["#6d43b8", M]],
  ["elo", ["#57534e", "M17 4.5h-4.5v7H17M12.5 8H16"]],
  ["mir", ["#0f766e", M]],
  ["troy", ["#0369a1", "M11.5 4.5h6M14.5 4.5v7"]],
  ["card", ["#6b6455", "M11 7h9M11 10h5"]],
]);

const OTHERS = new Map<string, Drawing>([
  ["pix", ["#0f766e", "M8 4h3v3H8zM13.5 4h3v3h-3zM8 9.5h3v3H8zM13.5 9.5h.1M16.4 12.4h.1"]],
  ["sepa_debit", ["#2b4fae", "M7 6.5l5-3 5 3zM8.5 8.5v2M12 8.5v2M15.5 8.5v2M7 12.5h10"]],
  ["ideal", ["#a8266f", "M4.5 8h6M8.5 5.5L11 8l-2.5 2.5M13 7l3.5-3L20 7v5h-7"]],
  ["alipay", ["#1d64c8", "M7 4h10v8H7zM17 6.5h-3a1.5 1.5 0 0 0 0 3h3"]],
  ["wechat_pay", ["#15803d", "M7 4h10v6.5h-5L9.5 13v-2.5H7zM10 7.2h4"]],
  ["upi", ["#b45309", "M9 3.5h6M9 6h6M10.5 3.5a2.5 2.5 0 0 1 0 5H9.5l4 4"]],
  ["mobile_money", ["#4d7c0f", "M7.5 3h6v10h-6zM10.4 11h.2M16.5 5.5a4 4 0 0 1 0 5"]],
]);
const PAGE: Drawing = ["#6b6455", "M6.5 4h11v8h-11zM6.5 6.5h11"];

interface MethodIconProps {
  /** As the API names it: `card`, `pix`. An unknown type is drawn as a web page. */
  type: string;
  /** Of a card. */
  brand?: string;
  /** The method's name, which screen readers get instead of the icon. */
  children: ReactNode;
}

export function MethodIcon({ type, brand = "", children }: MethodIconProps): JSX.Element {
  const card = CARDS.get(brand) ?? CARDS.get(type);
  const [colour, strokes] = card ?? OTHERS.get(type) ?? PAGE;
  return (
    <span className="method">
      <svg viewBox="0 0 24 16" aria-hidden="true">
        <rect width="24" height="16" rx="3" fill={colour} />
        {card && <rect className="method-chip" x="3" y="6" width="4.5" height="4" rx="1" />}
        <path d={strokes} />
      </svg>
      {children}
    </span>
  );
}
