// This parser is our own because logs are untrusted text. Besides reading colours, it must remove every other terminal
// command and control character, apply carriage returns, and return data instead of HTML.

/**
 * A part of a log line with a single style. `classes` are CSS classes, and `colors` is inline CSS for colours that are
 * not part of the theme.
 */
export interface StyledText {
  readonly text: string;
  readonly classes: string;
  readonly colors: string;
}

interface Style {
  foreground: Color | undefined;
  background: Color | undefined;
  readonly attributes: Set<string>;
}
/** A colour of a log text. The 16 named colours depend on the theme, and all others are fixed. */
type Color = { readonly named: number } | { readonly rgb: string };

const escape = '\\u001b';
/**
 * Pattern for terminal commands that set colours and text attributes (SGR). The first group contains their parameters.
 */
const graphics = `(?:${escape}\\[|\\u009b)([0-9;:]*)m`;
/**
 * Pattern for all other terminal commands, such as cursor movements, titles, links and clipboard access. It also
 * matches commands that are incomplete at the end of a line.
 */
const otherCommands = [
  `(?:${escape}\\[|\\u009b)[0-?]*[ -/]*[@-~]?`,
  `(?:${escape}[\\]PX^_]|[\\u0090\\u0098\\u009d-\\u009f])[^\\u0007\\u001b\\u009c]*(?:\\u0007|${escape}\\\\|\\u009c)?`,
  `${escape}[ -/]*[0-~]?`,
  '[\\u0000-\\u0008\\u000a-\\u001f\\u007f-\\u009f]',
].join('|');
const commands = new RegExp(`${graphics}|${otherCommands}`, 'g');
const controlCharacter = /[\u0000-\u0008\u000a-\u001f\u007f-\u009f]/;

/** Returns the text of a line as a terminal would show it, without colours. */
export function plainText(line: string): string {
  return controlCharacter.test(line) ? lastRewrite(line).replace(commands, '') : line;
}

/** Splits a line into parts with a single style each. Removes all other terminal commands. */
export function styledText(line: string): StyledText[] {
  if (!controlCharacter.test(line)) return line === '' ? [] : [{ text: line, classes: '', colors: '' }];
  const shown = lastRewrite(line);
  const style: Style = { foreground: undefined, background: undefined, attributes: new Set() };
  const pieces: StyledText[] = [];
  let start = 0;
  const add = (end: number): void => {
    if (end === start) return;
    const piece = { text: shown.slice(start, end), ...describeStyle(style) };
    const last = pieces.at(-1);
    if (last?.classes === piece.classes && last.colors === piece.colors) {
      pieces[pieces.length - 1] = { ...last, text: last.text + piece.text };
    } else pieces.push(piece);
  };
  for (const match of shown.matchAll(commands)) {
    add(match.index);
    start = match.index + match[0].length;
    if (match[1] !== undefined) applyGraphics(style, match[1]);
  }
  add(shown.length);
  return pieces;
}

/**
 * Returns the text after the last carriage return. Progress bars overwrite their line in this way, so only the last
 * text is visible in a terminal.
 */
function lastRewrite(line: string): string {
  const trimmed = line.replace(/\r+$/, '');
  return trimmed.slice(trimmed.lastIndexOf('\r') + 1);
}

const attributesOn: Readonly<Record<number, string>> = {
  1: 'bold',
  2: 'dim',
  3: 'italic',
  4: 'underline',
  7: 'inverse',
  9: 'strike',
};
const attributesOff: Readonly<Record<number, readonly string[]>> = {
  22: ['bold', 'dim'],
  23: ['italic'],
  24: ['underline'],
  27: ['inverse'],
  29: ['strike'],
};

function applyGraphics(style: Style, parameters: string): void {
  const codes = parameters.split(/[;:]/).map(Number);
  for (let i = 0; i < codes.length; i += 1) {
    const code = codes[i] ?? 0;
    if (code === 0) {
      style.foreground = style.background = undefined;
      style.attributes.clear();
    } else if (code === 38 || code === 48) {
      const { color, length } = extendedColor(codes.slice(i + 1, i + 5));
      if (code === 38) style.foreground = color;
      else style.background = color;
      i += length;
    } else if (code === 39) style.foreground = undefined;
    else if (code === 49) style.background = undefined;
    else if (attributesOn[code]) style.attributes.add(attributesOn[code]);
    else if (attributesOff[code]) for (const name of attributesOff[code]) style.attributes.delete(name);
    else if (code >= 30 && code <= 37) style.foreground = { named: code - 30 };
    else if (code >= 40 && code <= 47) style.background = { named: code - 40 };
    else if (code >= 90 && code <= 97) style.foreground = { named: code - 82 };
    else if (code >= 100 && code <= 107) style.background = { named: code - 92 };
  }
}

/**
 * Parses the parameters of an extended colour: `5;N` for one of 256 colours, or `2;R;G;B`. `length` is the number of
 * parameters that belong to the colour.
 */
function extendedColor(codes: readonly number[]): { color: Color | undefined; length: number } {
  const [mode, ...values] = codes;
  const isByte = (value: number | undefined): value is number => value !== undefined && value >= 0 && value <= 255;
  if (mode === 5) return { color: isByte(values[0]) ? paletteColor(values[0]) : undefined, length: 2 };
  if (mode !== 2) return { color: undefined, length: 1 };
  const valid = values.length === 3 && values.every(isByte);
  return { color: valid ? { rgb: `rgb(${values.join(' ')})` } : undefined, length: 4 };
}

const cubeSteps = [0, 95, 135, 175, 215, 255];

/** xterm's palette: 16 named colours, a cube of 6 x 6 x 6, and 24 greys. */
function paletteColor(index: number): Color {
  if (index < 16) return { named: index };
  if (index >= 232) {
    const grey = 8 + (index - 232) * 10;
    return { rgb: `rgb(${grey} ${grey} ${grey})` };
  }
  const cube = index - 16;
  const steps = [Math.floor(cube / 36), Math.floor(cube / 6) % 6, cube % 6].map((step) => cubeSteps[step]);
  return { rgb: `rgb(${steps.join(' ')})` };
}

function describeStyle({ foreground, background, attributes }: Style): Omit<StyledText, 'text'> {
  const classes = [...attributes].map((name) => `ansi-${name}`);
  const colors: string[] = [];
  const add = (color: Color | undefined, prefix: string, property: string): void => {
    if (color === undefined) return;
    if ('named' in color) classes.push(`ansi-${prefix}${color.named}`);
    else colors.push(`${property}: ${color.rgb}`);
  };
  add(foreground, 'fg', 'color');
  add(background, 'bg', 'background-color');
  return { classes: classes.join(' '), colors: colors.join('; ') };
}
