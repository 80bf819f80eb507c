package dev.raftd.it.speed;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/// Draws one bar for each figure: the factor by which raftd is better or worse than etcd, on a logarithmic scale.
final class Chart {
    private static final int WIDTH = 1000;
    private static final int TITLE_WIDTH = 500;
    private static final int CENTRE = 750;
    private static final int PIXELS_PER_DOUBLING = 48;
    private static final int DOUBLINGS_MAX = 4;
    private static final int TOP = 36;
    private static final int ROW_HEIGHT = 24;

    private Chart() {}

    static String svg(Collection<Figure> figures) {
        List<Figure> compared = figures.stream().filter(figure -> Double.isFinite(Math.log(figure.ratio()))).toList();
        int height = TOP + compared.size() * ROW_HEIGHT + ROW_HEIGHT / 2;
        StringBuilder svg = new StringBuilder();
        line(svg, "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='13'>", WIDTH, height);
        line(svg, "<rect width='%d' height='%d' fill='white'/>", WIDTH, height);
        text(svg, CENTRE - 10, TOP - 14, "end", "etcd is better");
        text(svg, CENTRE + 10, TOP - 14, "start", "raftd is better");
        for (int row = 0; row < compared.size(); row++) {
            bar(svg, compared.get(row), TOP + row * ROW_HEIGHT);
        }
        line(svg, "<path d='M%d 8V%d' stroke='#444'/>", CENTRE, height - 8);
        return svg.append("</svg>\n").toString();
    }

    private static void bar(StringBuilder svg, Figure figure, int y) {
        double advantage = figure.better == Figure.Better.HIGHER ? figure.ratio() : 1 / figure.ratio();
        boolean isAhead = advantage >= 1;
        double factor = isAhead ? advantage : 1 / advantage;
        int length = (int) (Math.min(Math.log(factor) / Math.log(2), DOUBLINGS_MAX) * PIXELS_PER_DOUBLING);
        text(svg, TITLE_WIDTH, y + 13, "end", figure.title);
        line(svg, "<rect x='%d' y='%d' width='%d' height='16' fill='%s'/>", isAhead ? CENTRE : CENTRE - length, y, length,
                isAhead ? "#2b6cb0" : "#dd6b20");
        text(svg, isAhead ? CENTRE + length + 6 : CENTRE - length - 6, y + 13, isAhead ? "start" : "end", Report.number(factor) + "×");
    }

    private static void text(StringBuilder svg, int x, int y, String anchor, String text) {
        line(svg, "<text x='%d' y='%d' text-anchor='%s'>%s</text>", x, y, anchor, text);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path of the tests
    private static void line(StringBuilder svg, String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
