// The user's choices: theme, animation, pause.

import {byId, text} from './dom.js';

const THEMES = ['system', 'light', 'dark'];
const THEME_KEY = 'raftd-theme';

export const settings = {isAnimated: !matchMedia('(prefers-reduced-motion: reduce)').matches};

/** Reads a stored value. Returns null if the browser forbids storage. */
function load(key) {
    try {
        return localStorage.getItem(key);
    } catch {
        return null;
    }
}

function save(key, value) {
    try {
        localStorage.setItem(key, value);
    } catch {
        // The browser forbids storage. The choice lasts until the page is closed.
    }
}

/** @param onPause called with true when the user pauses the page, and with false when the user resumes it */
export function connectSettings(onPause) {
    setTheme(THEMES.includes(load(THEME_KEY)) ? load(THEME_KEY) : 'system');
    byId('theme').addEventListener('click', () => {
        const current = document.documentElement.dataset.theme ?? 'system';
        setTheme(THEMES[(THEMES.indexOf(current) + 1) % THEMES.length]);
    });
    setPressed('animation', settings.isAnimated);
    byId('animation').addEventListener('click', () => {
        settings.isAnimated = !settings.isAnimated;
        setPressed('animation', settings.isAnimated);
    });
    byId('pause').addEventListener('click', () => {
        const isPaused = byId('pause').getAttribute('aria-pressed') !== 'true';
        setPressed('pause', isPaused);
        onPause(isPaused);
    });
}

function setPressed(id, isPressed) {
    byId(id).setAttribute('aria-pressed', isPressed);
}

function setTheme(theme) {
    if (theme === 'system') {
        delete document.documentElement.dataset.theme;
    } else {
        document.documentElement.dataset.theme = theme;
    }
    save(THEME_KEY, theme);
    text(byId('theme'), `Theme: ${theme}`);
}
