import typescript from 'typescript-eslint';

import base from './eslint.config.js';

export default [
  ...base,
  ...typescript.configs.recommended,
  {
    languageOptions: { parserOptions: { projectService: true } },
    rules: { '@typescript-eslint/no-floating-promises': 'error' },
  },
];
