// The modules that `../workerd.mjs` adds to this Worker, and the newer built-ins that workerd has.

/// <reference lib="es2025.iterator" />
/// <reference lib="esnext.disposable" />
/// <reference lib="esnext.temporal" />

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
  export function load(
    module: { exports: object },
    require: (name: string) => unknown,
    onCaught: (error: unknown) => void,
  ): void;
}
