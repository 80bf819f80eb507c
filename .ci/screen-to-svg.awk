# Turns the screen of raftctl's shell, with its colour codes, into an SVG in which the commands are typed and answered one by one.
# Without animation, the whole screen is visible.
BEGIN { cell = 8; height = 18; margin = 14; rows = 0; clock = 0 }

function span(text) {
    gsub(/&/, "\\&amp;", text); gsub(/</, "\\&lt;", text); gsub(/>/, "\\&gt;", text)
    return text == "" || weight colour == "" ? text : "<tspan class=\"" weight " " colour "\">" text "</tspan>"
}

function markup(line,    out, codes, count, i) {
    while (match(line, /\033\[[0-9;]*m/)) {
        out = out span(substr(line, 1, RSTART - 1))
        count = split(substr(line, RSTART + 2, RLENGTH - 3), codes, ";")
        for (i = 1; i <= count; i++) {
            if (codes[i] == 0 || codes[i] == 39) colour = ""
            if (codes[i] <= 2) weight = codes[i] == 1 ? "bold" : codes[i] == 2 ? "faint" : ""
            if (codes[i] >= 31 && codes[i] <= 36) colour = "c" codes[i]
        }
        line = substr(line, RSTART + RLENGTH)
    }
    return out span(line)
}

function percent(seconds) { return sprintf("%.2f%%", 100 * seconds / clock) }

{
    plain = $0; gsub(/\033\[[0-9;]*m/, "", plain)
    text = markup($0)
    prompt = match(plain, /a=[0-9]+\)>/) ? RSTART + RLENGTH : 0
    if (!rows && !prompt) next
    rows++; line[rows] = prompt ? "<tspan class=\"bold c34\">" text "</tspan>" : text
    width[rows] = length(plain); shown[rows] = clock
    if (prompt) {
        clock += 1 + 0.4 * (rows - last) # time to read the previous answer
        last = rows; column[rows] = prompt; typing[rows] = clock
        clock += 0.08 * (width[rows] - prompt); typed[rows] = clock
        clock += 0.5
    }
}

END {
    clock += 5
    printf "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" role=\"img\" xml:space=\"preserve\">\n", \
        columns * cell + 2 * margin, last * height + 2 * margin
    print "<title>The shell of raftctl dev: the leader is cut off, and 'why' explains it</title>\n<style>"
    print "text { font: 13.3px ui-monospace, Menlo, Consolas, monospace; fill: #e6edf3; white-space: pre } rect { fill: #161b22 }"
    print ".bold { font-weight: bold } .faint { fill: #9198a1 } .c31 { fill: #ff7b72 } .c32 { fill: #56d364 } .c33 { fill: #e3b341 }"
    print ".c34 { fill: #79c0ff } .c35 { fill: #d2a8ff } .c36 { fill: #56d4dd } .cover { visibility: hidden }"
    print "@media (prefers-reduced-motion: no-preference) {"
    for (row = 1; row <= last; row++) {
        if (!width[row]) continue
        y = margin + row * height
        printf "#r%d { animation: r%d %.2fs step-end infinite } @keyframes r%d { 0%% { opacity: 0 } %s { opacity: 1 } }\n", \
            row, row, clock, row, percent(shown[row])
        body = body "<text id=\"r" row "\" x=\"" margin "\" y=\"" y - 5 "\" textLength=\"" width[row] * cell "\">" line[row] "</text>\n"
        keys = column[row] ? width[row] - column[row] : 0
        if (keys <= 0) continue
        # A cover slides off the command, one character at a time.
        printf "#k%d { visibility: visible; animation: k%d %.2fs steps(%d) infinite } ", row, row, clock, keys
        printf "@keyframes k%d { 0%%, %s { transform: none } %s, 100%% { transform: translateX(%dpx) } }\n", \
            row, percent(typing[row]), percent(typed[row]), keys * cell
        body = body sprintf("<rect id=\"k%d\" class=\"cover\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\"/>\n", \
            row, margin + column[row] * cell, y - height, keys * cell, height)
    }
    print "}\n</style>\n<rect width=\"100%\" height=\"100%\" rx=\"8\"/>\n" body "</svg>"
}
