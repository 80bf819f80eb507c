// Requests to the member that serves the page. The page never connects to another address.

import {request} from './login.js';

const TIMEOUT_MILLIS = 10_000;

/** Returns {body} or {problem}, and never throws. A problem has a code and a detail. With a body, the request is a POST. */
export async function call(path, body = null) {
    try {
        const response = await request(path, AbortSignal.timeout(TIMEOUT_MILLIS), body);
        if (!response.headers.get('Content-Type')?.includes('json')) {
            return {problem: {code: 'no_answer', detail: `a proxy answered with status ${response.status}`}};
        }
        // A lease id has more digits than a JavaScript number can hold.
        const answer = JSON.parse((await response.text()).replaceAll(/"lease":(-?\d+)/g, '"lease":"$1"'));
        return response.ok ? {body: answer} : {problem: answer};
    } catch {
        return {problem: {code: 'no_answer', detail: 'the member that serves this page does not respond', outcome: 'unknown'}};
    }
}

/** Repeats a task while an element is displayed. Two runs never overlap. */
export class Poller {
    #element;
    #millis;
    #task;
    #timer = 0;
    #isRunning = false;
    #isDue = false;

    constructor(element, millis, task) {
        this.#element = element;
        this.#millis = millis;
        this.#task = task;
        for (const name of ['visibilitychange', 'viewchange']) {
            document.addEventListener(name, () => this.now());
        }
    }

    /** Runs the task at once, or as soon as the current run ends. */
    async now() {
        clearTimeout(this.#timer);
        this.#isDue = this.#isRunning;
        if (this.#isRunning || document.hidden || !this.#element.checkVisibility()) {
            return;
        }
        this.#isRunning = true;
        try {
            await this.#task();
        } finally {
            this.#isRunning = false;
            this.#timer = setTimeout(() => this.now(), this.#isDue ? 0 : this.#millis);
        }
    }
}

/** Tells all pollers that other parts of the page are displayed now. */
export function viewChanged() {
    document.dispatchEvent(new Event('viewchange'));
}
