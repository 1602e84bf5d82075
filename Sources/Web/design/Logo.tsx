/** The sun over the sea. */
export function Logo(): JSX.Element {
  return (
    <svg className="logo" viewBox="0 0 32 32" aria-hidden="true">
      <path className="logo-sun" d="M4 18a12 12 0 0 1 24 0z" />
      <path className="logo-sea" d="M3 22h26M10 27h12" />
    </svg>
  );
}
