// Used by .ci/lint. Paths are relative to the top directory.

import js from '@eslint/js';
import globals from 'globals';

const PAGE = 'raftd/server/src/main/resources/**';

export default [
    js.configs.recommended,
    {rules: {curly: 'error', eqeqeq: ['error', 'smart'], 'no-var': 'error', 'prefer-const': 'error'}},
    {files: [`${PAGE}/*.js`], languageOptions: {globals: globals.browser}},
    {ignores: [PAGE], languageOptions: {globals: globals.node}},
    // Browser tests run in Node.js and send functions to the page.
    {files: ['raftd/e2e/src/test/node/**/*.mjs'], languageOptions: {globals: globals.browser}},
];
