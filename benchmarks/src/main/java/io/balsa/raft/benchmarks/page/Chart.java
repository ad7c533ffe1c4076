package io.balsa.raft.benchmarks.page;

import java.util.List;
import java.util.function.Predicate;

/** An SVG chart of one run, with a panel for each load and a bar for each subject. */
enum Chart {
    ZONES("performance-zones.svg", "Median commit latency across zones, in ms (lower is better)", Run.P50, 1000),
    OVERLOAD("performance-overload.svg", "Useful commits/s at a capacity of 100 (higher is better)", Run.USEFUL, 1),
    PEAK("performance.svg", "Commits/s on loopback (higher is better; each panel has its own scale)", Run.RATE, 1);

    private static final int WIDTH = 800;
    private static final int LEFT = 150;
    private static final int TOP = 66;
    private static final int ROW_HEIGHT = 28;
    private static final int LABEL_WIDTH = 80;

    /** An overloaded subject's latency would otherwise flatten all other bars. */
    private static final double MAX_LATENCY_MICROS = 20_000;

    private final String file;
    private final String title;
    private final String figure;
    private final int unit;

    Chart(String file, String title, String figure, int unit) {
        this.file = file;
        this.title = title;
        this.figure = figure;
        this.unit = unit;
    }

    /** A linear scale from zero, which ends at {@code max}. */
    private record Scale(int left, int width, double max) {

        long at(double value) {
            return left + Math.round(width * Math.min(1, value / max));
        }
    }

    String file() {
        return file;
    }

    String markdown(String directory) {
        return "![" + title + "](" + directory + file + ")\n\n";
    }

    /** The rows of a run that this chart shows. */
    Run plotted(Run run) {
        Predicate<Run.Row> shown = switch (this) {
            case ZONES -> row -> row.kind().equals("poisson");
            case OVERLOAD -> row -> true;
            case PEAK -> row -> row.kind().equals("async");
        };
        return run.only(shown);
    }

    /** Draws the {@linkplain #plotted plotted} rows, of which there must be at least one. */
    String svg(Run run) {
        List<String> subjects = run.subjects();
        List<String> settings = run.settings();
        StringBuilder svg = new StringBuilder("<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 " + WIDTH + " "
                + (TOP + subjects.size() * ROW_HEIGHT + 10) + "' font-family='sans-serif' font-size='14'>\n");
        svg.append("<title>" + title + "</title>\n<rect width='100%' height='100%' fill='white'/>\n");
        svg.append(text(10, 24, " font-weight='bold'", title));
        for (String subject : subjects) {
            svg.append(text(LEFT - 10, middle(run, subject) + 5, " text-anchor='end'", subject));
        }
        int panelWidth = (WIDTH - LEFT) / settings.size();
        for (int i = 0; i < settings.size(); i++) {
            List<Run.Row> panel = run.rowsAt(settings.get(i));
            Scale scale = new Scale(LEFT + i * panelWidth, panelWidth - LABEL_WIDTH, max(run, panel));
            svg.append(text(scale.left(), TOP - 10, "", panel.get(0).loadInWords()));
            svg.append("<path d='M" + scale.left() + " " + TOP + "v" + (subjects.size() * ROW_HEIGHT)
                    + "' stroke='#888'/>\n");
            panel.forEach(row -> svg.append(bar(row, scale, middle(run, row.subject()))));
        }
        return svg.append("</svg>\n").toString();
    }

    private double max(Run run, List<Run.Row> panel) {
        return switch (this) {
            case ZONES -> MAX_LATENCY_MICROS;
            case OVERLOAD -> highest(run.rows());
            case PEAK -> highest(panel);
        };
    }

    private static double highest(List<Run.Row> rows) {
        return rows.stream().mapToDouble(Run.Row::highest).reduce(1, Math::max);
    }

    private static int middle(Run run, String subject) {
        return TOP + run.subjects().indexOf(subject) * ROW_HEIGHT + ROW_HEIGHT / 2;
    }

    private String bar(Run.Row row, Scale scale, int y) {
        double value = row.value(figure);
        long end = scale.at(value);
        String label = Table.significant(value / unit);
        String bar = "<path d='M" + scale.left() + " " + y + "H" + end + "' stroke-width='18' stroke='" + color(row)
                + "'/>\n";
        if (value > scale.max()) {
            return bar + text(end - 6, y + 5, " text-anchor='end'", "off the scale") + text(end + 6, y + 5, "", label);
        }
        long highest = scale.at(row.highest());
        return bar + "<path d='M" + scale.at(row.lowest()) + " " + y + "H" + highest + "' stroke='black'/>\n"
                + text(highest + 6, y + 5, "", label);
    }

    private static String color(Run.Row row) {
        if (row.isPeer()) {
            return "#e69f00";
        }
        return row.subject().startsWith("balsa") ? "#56b4e9" : "#bbbbbb";
    }

    private static String text(long x, int y, String attributes, String text) {
        return "<text x='" + x + "' y='" + y + "'" + attributes + ">" + text + "</text>\n";
    }
}
