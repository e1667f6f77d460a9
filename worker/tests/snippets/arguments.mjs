// Missing and mistyped arguments.

export const BAD_INTEGERS = [undefined, null, NaN, Infinity, "4", 3.5, 2 ** 53];
export const NON_STRINGS = [undefined, null, 7];
export const BAD_STRINGS = [...NON_STRINGS, ""];

/** Copies `[method, ...args]` for each value. `field` is an argument's index, or a field of the only argument. */
export function vary([method, ...args], field, values) {
  return values.map((value) =>
    typeof field === "number" ? [method, ...args.with(field, value)] : [method, { ...args[0], [field]: value }],
  );
}
