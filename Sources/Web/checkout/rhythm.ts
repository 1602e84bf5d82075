// Measures the rhythm of typing and pointer, as one signal against programs that test cards. It
// never reads a key, a field or a place on the screen.

/** Of gaps and of steps: `Rhythm.countMax` of the server. */
const COUNT_MAX = 64;
const GAP_MAX_MILLISECONDS = 2000;

/** Returns a function that gives `gap,gap,…;x,y,x,y,…`. */
export function watchRhythm(form: HTMLFormElement): () => string {
  const gaps: number[] = [];
  const steps: string[] = [];
  let last: number | undefined;
  form.addEventListener("input", ({ timeStamp }) => {
    const gap = Math.min(timeStamp - (last ?? timeStamp), GAP_MAX_MILLISECONDS);
    if (last !== undefined && gaps.length < COUNT_MAX) gaps.push(Math.round(gap / 10) * 10);
    last = timeStamp;
  });
  addEventListener("pointermove", ({ movementX, movementY }) => {
    if (steps.length < COUNT_MAX) steps.push(`${movementX | 0},${movementY | 0}`);
  });
  // Sorted, as the order of the gaps would tell something about the keys.
  return () => `${[...gaps].sort((left, right) => left - right).join()};${steps.join()}`;
}
