/** Whether this is a development build. esbuild replaces the name with its value. */
declare const IS_DEV: boolean;
