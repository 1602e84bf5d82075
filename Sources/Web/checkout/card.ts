// Card numbers and dates as they are typed. The server checks everything again.

export interface Brand {
  name: string;
  prefix: RegExp;
  lengths: number[];
  groups: number[];
  codeLength: number;
}

const FOURS = [4, 4, 4, 4, 3];

function brand(name: string, prefix: RegExp, lengths: number[], groups = FOURS, codeLength = 3) {
  return { name, prefix, lengths, groups, codeLength };
}

/** The ranges of `CardBrand` in Payments/Card.swift. */
const BRANDS: Brand[] = [
  brand("Visa", /^4/, [16, 19]),
  brand("Mastercard", /^(5[1-5]|222[1-9]|22[3-9]|2[3-6]|27[01]|2720)/, [16]),
  brand("Amex", /^3[47]/, [15], [4, 6, 5], 4),
  brand("Discover", /^(6011|64[4-9]|65)/, [16, 19]),
  brand("Diners Club", /^(30[0-5]|3[689])/, [14, 16, 19]),
  brand("JCB", /^35(2[89]|[3-8])/, [16, 19]),
  brand("UnionPay", /^(62|81)/, [16, 17, 18, 19]),
];

export function brandOf(digits: string): Brand | undefined {
  return BRANDS.find(({ prefix }) => prefix.test(digits));
}

/** The digits of a text in ASCII, also those of Arabic, Persian and East Asian keyboards. */
export function digitsOf(text: string): string {
  return text
    .replace(/[\u0660-\u0669\u06f0-\u06f9\uff10-\uff19]/g, (digit) => `${digit.charCodeAt(0) % 16}`)
    .replace(/\D/g, "");
}

export function longestNumber(digits: string): number {
  return Math.max(...(brandOf(digits)?.lengths ?? [19]));
}

export function formatNumber(text: string): string {
  let rest = digitsOf(text);
  const sizes = brandOf(rest)?.groups ?? FOURS;
  rest = rest.slice(0, longestNumber(rest));
  const groups: string[] = [];
  for (const size of sizes) {
    if (rest) groups.push(rest.slice(0, size));
    rest = rest.slice(size);
  }
  return groups.join(" ");
}

/** The length of its brand, and the check digit of ISO/IEC 7812-1. */
export function isNumber(digits: string): boolean {
  const sum = [...digits].reverse().reduce((sum, digit, place) => {
    const value = Number(digit) * ((place % 2) + 1);
    return sum + (value > 9 ? value - 9 : value);
  }, 0);
  return sum % 10 === 0 && (brandOf(digits)?.lengths.includes(digits.length) ?? false);
}

/** `4` and `1/` become months of two digits, and a year of four digits one of two. */
export function formatExpiry(text: string): string {
  let digits = digitsOf(text);
  if (/^[2-9]/.test(digits) || /^1\s*[/.-]/.test(text)) digits = `0${digits}`;
  if (/^\d\d20\d\d$/.test(digits)) digits = digits.slice(0, 2) + digits.slice(4);
  // `20` may be the beginning of a year.
  const year = digits.slice(2, digits.startsWith("20", 2) ? 5 : 4);
  return year ? `${digits.slice(0, 2)} / ${year}` : digits;
}

export function checkExpiry(digits: string, now: Date): "good" | "wrong" | "past" {
  const month = Number(digits.slice(0, 2));
  if (digits.length !== 4 || month < 1 || month > 12) return "wrong";
  return Date.UTC(2000 + Number(digits.slice(2)), month) > now.getTime() ? "good" : "past";
}
