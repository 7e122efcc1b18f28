import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {
    languageOptions: { globals: globals.browser },
    rules: { eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error', 'no-unused-vars': ['error', { argsIgnorePattern: '^_' }] },
  },
  /* Tests evaluate these scripts in the page, which exposes its model to them. */
  { files: ['**/src/test/**'], languageOptions: { globals: { balsa: 'readonly', onScreen: 'readonly' } } },
];
