const arrowKeys = {
  vertical: { next: 'ArrowDown', previous: 'ArrowUp' },
  horizontal: { next: 'ArrowRight', previous: 'ArrowLeft' },
};

/** Returns the number of items by which a key moves the focus in a list. It is 0 for all but two arrow keys. */
export function arrowStep({ key }: KeyboardEvent, direction: keyof typeof arrowKeys): -1 | 0 | 1 {
  const { next, previous } = arrowKeys[direction];
  if (key === next) return 1;
  if (key === previous) return -1;
  return 0;
}
