/** Applies an operator of C to 64-bit integers. A comparison gives 1 or 0. The caller checks `dividesByZero`. */
export function calculate(a: bigint, operator: string, b: bigint): bigint {
  switch (operator) {
    case '+':
      return wrap(a + b);
    case '-':
      return wrap(a - b);
    case '*':
      return wrap(a * b);
    case '/':
      return a / b;
    case '%':
      return a % b;
    case '&':
      return wrap(a & b);
    case '|':
      return wrap(a | b);
    case '^':
      return wrap(a ^ b);
    // As in the processor, only the lowest six bits of a distance count.
    case '<<':
      return wrap(a << (b & 63n));
    case '>>':
      return wrap(a >> (b & 63n));
    case ',':
      return wrap(b);
    default:
      return BigInt(compare(a, operator, b));
  }
}

export function dividesByZero(operator: string, divisor: bigint): boolean {
  return (operator === '/' || operator === '%') && divisor === 0n;
}

/** Applies `=`, `==`, `!=`, `<`, `<=`, `>` or `>=` to two numbers or two strings. */
export function compare<T>(a: T, operator: string, b: T): boolean {
  if (operator === '!=') return a !== b;
  if (a < b) return operator.includes('<');
  if (a > b) return operator.includes('>');
  return operator.includes('=');
}

/** Orders numbers, or strings by their bytes, for the method `sort`. */
export function ascending<T>(a: T, b: T): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

function wrap(value: bigint): bigint {
  return BigInt.asIntN(64, value);
}
