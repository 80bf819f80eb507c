// The dialog that creates, changes or deletes a key. It asks before it writes, and writes only if the key still has the revision that it showed.

import {call} from './api.js';
import {fromText, shown, toApi, toPlainText} from './bytes.js';
import {byId, text} from './dom.js';
import {capitalized, size} from './format.js';

export class Editor {
    #dialog = byId('editor');
    #onWritten;
    /** The version that the user saw; null for a new key. */
    #kv = null;
    #isBase64 = false;
    /** The key and the step of the transaction that waits for confirmation; null while the user edits. */
    #pending = null;

    /** @param onWritten called with the key after each write */
    constructor(onWritten) {
        this.#onWritten = onWritten;
        byId('new-key').addEventListener('click', () => this.edit(null));
        byId('editor-cancel').addEventListener('click', () => this.#dialog.close());
        // The result of a write that is under way must be seen.
        this.#dialog.addEventListener('cancel', event => byId('editor-cancel').disabled && event.preventDefault());
        byId('editor-form').addEventListener('submit', event => {
            event.preventDefault();
            if (this.#pending) {
                this.#write();
            } else {
                this.#review();
            }
        });
    }

    edit(kv) {
        const plain = toPlainText(kv?.value ?? '');
        this.#isBase64 = plain === null;
        byId('editor-key').value = kv ? shown(kv.key) : '';
        byId('editor-value').value = plain ?? btoa(kv.value);
        text(byId('editor-value-label'), this.#isBase64 ? 'Value, in base64 because it is not plain text' : 'Value');
        this.#open(kv, kv ? 'Edit a key' : 'New key');
        this.#showFields('');
        byId(kv ? 'editor-value' : 'editor-key').focus();
    }

    remove(kv) {
        this.#open(kv, 'Delete a key');
        this.#ask(kv.key, {delete: toApi(kv.key)}, `Delete ${shown(kv.key)} (revision ${kv.modRevision}, ${size(kv.value.length)})?`, 'Delete');
    }

    #open(kv, title) {
        this.#kv = kv;
        byId('editor-key').readOnly = kv !== null;
        text(byId('editor-title'), title);
        this.#dialog.showModal();
    }

    #showFields(error) {
        this.#pending = null;
        this.#draw('', 'Save …', error);
    }

    #ask(key, step, question, verb) {
        this.#pending = {key, step};
        this.#draw(question, verb, '');
        // A second Enter must not confirm by accident.
        byId('editor-cancel').focus();
    }

    #draw(question, verb, error) {
        byId('editor-fields').hidden = byId('editor-fields').disabled = this.#pending !== null;
        text(byId('editor-question'), question);
        text(byId('editor-error'), error);
        text(byId('editor-submit'), verb);
        byId('editor-submit').className = this.#pending && this.#kv ? 'danger' : 'primary';
    }

    #review() {
        const kv = this.#kv;
        const key = kv?.key ?? fromText(byId('editor-key').value);
        let value;
        try {
            value = this.#isBase64 ? atob(byId('editor-value').value) : fromText(byId('editor-value').value);
        } catch {
            this.#showFields('The value is not valid base64.');
            return;
        }
        const question = kv
            ? `Replace the value of ${shown(key)} (revision ${kv.modRevision}, ${size(kv.value.length)}) with ${size(value.length)}?`
            : `Create ${shown(key)} with ${size(value.length)}?`;
        this.#ask(key, {put: toApi(key), value: toApi(value), ...kv?.lease ? {lease: kv.lease} : {}}, question, kv ? 'Replace' : 'Create');
    }

    async #write() {
        const {key, step} = this.#pending;
        byId('editor-submit').disabled = byId('editor-cancel').disabled = true;
        const {body, problem} = await call('/v1/txn', {if: [{key: toApi(key), modRevision: this.#kv?.modRevision ?? 0}], then: [step]});
        byId('editor-submit').disabled = byId('editor-cancel').disabled = false;
        if (body?.succeeded) {
            this.#dialog.close();
            this.#onWritten(key);
        } else if (step.put) {
            this.#showFields(this.#failure(problem));
        } else {
            text(byId('editor-error'), this.#failure(problem));
        }
    }

    #failure(problem) {
        if (problem) {
            return `${capitalized(problem.detail)}. ${problem.outcome === 'not-applied' ? 'Nothing was written.' : 'The write may still be applied.'}`;
        }
        return this.#kv
            ? `Nothing was written: the key has changed since revision ${this.#kv.modRevision}. Cancel to see its current value.`
            : 'Nothing was written: this key already exists.';
    }
}
