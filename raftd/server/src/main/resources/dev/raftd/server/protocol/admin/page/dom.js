// Creates and updates elements.

const SVG = 'http://www.w3.org/2000/svg';

export function byId(id) {
    return document.getElementById(id);
}

/** Creates an element. Attributes and children that are null are omitted, and so are attributes that are false. */
export function el(name, attributes = {}, ...children) {
    return fill(document.createElement(name), attributes, children);
}

export function svg(name, attributes = {}, ...children) {
    return fill(document.createElementNS(SVG, name), attributes, children);
}

function fill(element, attributes, children) {
    for (const [key, value] of Object.entries(attributes)) {
        attribute(element, key, value);
    }
    element.append(...children.filter(child => child !== null));
    return element;
}

/** Sets or removes an attribute. Unchanged values are not written, because most of the page stays the same between frames. */
export function attribute(element, key, value) {
    if (value === null || value === false) {
        element.removeAttribute(key);
    } else if (element.getAttribute(key) !== String(value)) {
        element.setAttribute(key, value);
    }
}

export function text(element, value) {
    if (element.textContent !== String(value)) {
        element.textContent = value;
    }
}

/** Gives an element one child per key, in this order. Existing children are reused, so that they keep focus and animations. */
export function reconcile(parent, keys, create) {
    const unused = new Map([...parent.children].map(child => [child.dataset.key, child]));
    let next = parent.firstElementChild;
    for (const key of keys.map(String)) {
        let child = unused.get(key);
        unused.delete(key);
        if (!child) {
            child = create(key);
            child.dataset.key = key;
        }
        if (child === next) {
            next = next.nextElementSibling;
        } else {
            parent.insertBefore(child, next);
        }
    }
    unused.forEach(child => child.remove());
}

/** Replaces the children of an element. The focus moves to the link or button with the same name. */
export function replaceKeepingFocus(parent, children) {
    const name = control => control.getAttribute('aria-label') ?? control.textContent;
    const focused = parent.contains(document.activeElement) ? name(document.activeElement) : null;
    parent.replaceChildren(...children);
    [...parent.querySelectorAll('a, button')].find(control => name(control) === focused)?.focus({preventScroll: true});
}

/** Inserts a row into a list that has the newest row first, and removes the oldest rows beyond the maximum. Rows can arrive out of order. */
export function insertByTime(list, row, at, rowsMax) {
    row.dataset.at = at.getTime();
    const older = [...list.children].find(other => Number(other.dataset.at) <= at.getTime());
    list.insertBefore(row, older ?? null);
    while (list.children.length > rowsMax) {
        list.lastElementChild.remove();
    }
}

/** The local time, such as 14:03:07.250. */
export function clock(date) {
    const two = n => String(n).padStart(2, '0');
    return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}.${String(date.getMilliseconds()).padStart(3, '0')}`;
}
