// tools/check_sources.py joins the scripts of each page, as the page itself does, before ESLint reads them.

import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  {
    languageOptions: { sourceType: "script", globals: globals.browser },
    rules: {
      // A top-level name can be meant for another page, and it may hide one of the browser's.
      "no-unused-vars": ["error", { vars: "local" }],
      "no-redeclare": ["error", { builtinGlobals: false }],
    },
  },
];
