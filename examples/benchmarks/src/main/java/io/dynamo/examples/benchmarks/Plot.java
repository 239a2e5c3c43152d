package io.dynamo.examples.benchmarks;

import java.awt.Color;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.BitmapEncoder.BitmapFormat;
import org.knowm.xchart.XYChart;
import org.knowm.xchart.XYChartBuilder;
import org.knowm.xchart.style.Styler.LegendPosition;

/** Draws columns of a CSV file as lines, for {@code docs/internals/measurements.md}. */
public final class Plot {

    private static final Color[] COLORS = {
        new Color(0xb2, 0x18, 0x2b),
        new Color(0x4e, 0x9a, 0xd0),
        new Color(0x08, 0x30, 0x6b),
        new Color(0xe0, 0x8a, 0x1e)
    };

    private Plot() {}

    /**
     * A column of the file, given as its name, or as {@code log:NAME} for a logarithmic axis.
     *
     * @param name the name in the first row, which is also the title of the axis
     * @param index its place in each row
     * @param isLogarithmic whether zeros are left out
     */
    private record Column(String name, int index, boolean isLogarithmic) {

        static Column of(String argument, List<String> names) {
            String name = argument.replaceFirst("^log:", "");
            if (!names.contains(name)) {
                throw new IllegalArgumentException("no column '" + name + "'; there are " + names);
            }
            return new Column(name, names.indexOf(name), !name.equals(argument));
        }

        double of(String[] row) {
            return Double.parseDouble(row[index]);
        }

        boolean shows(String[] row) {
            return !isLogarithmic || of(row) > 0;
        }
    }

    /** The points of a line. */
    private record Line(List<Double> x, List<Double> y) {}

    /**
     * Draws one chart, or several below each other.
     *
     * @param args the CSV file, the image file without its extension, and the columns with the name of the line, x, y,
     *     and, if there are several, the title of the chart
     * @throws IOException if a file cannot be read or written
     */
    public static void main(String[] args) throws IOException {
        List<String[]> rows = Files.readAllLines(Path.of(args[0])).stream()
                .map(row -> row.split(",", -1))
                .toList();
        List<String> names = List.of(rows.get(0));
        Column line = Column.of(args[2], names);
        Column x = Column.of(args[3], names);
        Column y = Column.of(args[4], names);
        Map<String, Map<String, Line>> charts = new LinkedHashMap<>();
        for (String[] row : rows.subList(1, rows.size())) {
            if (x.shows(row) && y.shows(row)) {
                String title = args.length > 5 ? row[Column.of(args[5], names).index()] : "";
                Line points = charts.computeIfAbsent(title, key -> new LinkedHashMap<>())
                        .computeIfAbsent(row[line.index()], key -> new Line(new ArrayList<>(), new ArrayList<>()));
                points.x().add(x.of(row));
                points.y().add(y.of(row));
            }
        }
        List<XYChart> drawn = new ArrayList<>();
        charts.forEach((title, lines) -> drawn.add(chart(title, lines, x, y)));
        BitmapEncoder.saveBitmap(drawn, drawn.size(), 1, args[1], BitmapFormat.PNG);
    }

    private static XYChart chart(String title, Map<String, Line> lines, Column x, Column y) {
        XYChart chart = new XYChartBuilder()
                .width(1_000)
                .height(380)
                .title(title)
                .xAxisTitle(x.name())
                .yAxisTitle(y.name())
                .build();
        chart.getStyler()
                .setXAxisLogarithmic(x.isLogarithmic())
                .setYAxisLogarithmic(y.isLogarithmic())
                .setLegendPosition(LegendPosition.OutsideE)
                .setChartTitleVisible(!title.isEmpty())
                .setChartBackgroundColor(Color.WHITE)
                .setPlotBorderVisible(false)
                .setSeriesColors(COLORS);
        lines.forEach((name, line) -> chart.addSeries(name, line.x(), line.y()));
        return chart;
    }
}
