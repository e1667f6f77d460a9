// The modules that `../workerd.mjs` adds to this Worker.

declare module "*/checker.wasm" {
  const module: WebAssembly.Module;
  export default module;
}

declare module "*/options.js" {
  export const isThorough: boolean;
}

declare module "*/learner.js" {
  export const className: string;
  /** Evaluates the learner's CommonJS bundle. Each call gets fresh module-level variables. */
  export function load(module: { exports: object }, require: (name: string) => unknown): void;
}
