import {
  addQuantities,
  compareQuantities,
  parseQuantity,
  quantityFromValue,
  subtractQuantities,
  tryParseQuantity,
  type Quantity,
} from '@wherry/apimachinery';
import type { Environment } from '../language/environment.ts';

/** A quantity as the value of an expression. */
export class QuantityValue {
  readonly quantity: Quantity;
  constructor(quantity: Quantity) {
    this.quantity = quantity;
  }

  equals({ quantity }: QuantityValue): boolean {
    return compareQuantities(this.quantity, quantity) === 0;
  }
}

const nanosPerUnit = 1_000_000_000n;
const maxInt = 2n ** 63n - 1n;

function isInteger({ quantity: { nano } }: QuantityValue): boolean {
  const value = nano / nanosPerUnit;
  return nano % nanosPerUnit === 0n && value <= maxInt && value >= -maxInt - 1n;
}

function sign({ quantity: { nano } }: QuantityValue): bigint {
  if (nano > 0n) return 1n;
  return nano < 0n ? -1n : 0n;
}

/** Declares the functions for quantities. */
export function registerQuantities(environment: Environment): void {
  const type = 'kubernetes.Quantity';
  const compare = (a: QuantityValue, b: QuantityValue): number => compareQuantities(a.quantity, b.quantity);
  const fromInt = (value: bigint): Quantity => quantityFromValue(Number(value));
  environment
    .type(type, QuantityValue)
    .function(`quantity(string): ${type}`, (text: string) => new QuantityValue(parseQuantity(text)))
    .function('isQuantity(string): bool', (text: string) => typeof tryParseQuantity(text) !== 'string')
    .function(`${type}.isGreaterThan(${type}): bool`, (a: QuantityValue, b: QuantityValue) => compare(a, b) > 0)
    .function(`${type}.isLessThan(${type}): bool`, (a: QuantityValue, b: QuantityValue) => compare(a, b) < 0)
    .function(`${type}.compareTo(${type}): int`, (a: QuantityValue, b: QuantityValue) => BigInt(compare(a, b)))
    .function(`${type}.sign(): int`, sign)
    .function(`sign(${type}): int`, sign)
    .function(`${type}.isInteger(): bool`, isInteger)
    .function(`${type}.asInteger(): int`, (amount: QuantityValue) => {
      if (!isInteger(amount)) throw new Error('cannot convert value to integer');
      return amount.quantity.nano / nanosPerUnit;
    })
    .function(`${type}.asApproximateFloat(): double`, ({ quantity: { nano } }: QuantityValue) => Number(nano) / 1e9)
    .function(`${type}.add(${type}): ${type}`, (a: QuantityValue, b: QuantityValue) => {
      return new QuantityValue(addQuantities(a.quantity, b.quantity));
    })
    .function(`${type}.add(int): ${type}`, ({ quantity }: QuantityValue, more: bigint) => {
      return new QuantityValue(addQuantities(quantity, fromInt(more)));
    })
    .function(`${type}.sub(${type}): ${type}`, (a: QuantityValue, b: QuantityValue) => {
      return new QuantityValue(subtractQuantities(a.quantity, b.quantity));
    })
    .function(`${type}.sub(int): ${type}`, ({ quantity }: QuantityValue, less: bigint) => {
      return new QuantityValue(subtractQuantities(quantity, fromInt(less)));
    });
}
