package dev.raftd.it.speed;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// One measured quantity, with each program's value in each round.
final class Figure {
    static final int ROUNDS = Integer.getInteger("speed.rounds", 5);

    enum Better {
        HIGHER,
        LOWER
    }

    final String title;
    final Better better;
    private final Map<Program, List<Double>> values = new EnumMap<>(Program.class);

    /// @param title ends with the unit
    Figure(String title, Better better) {
        this.title = title;
        this.better = better;
    }

    void add(Program program, double value) {
        values(program).add(value);
    }

    private List<Double> values(Program program) {
        return values.computeIfAbsent(program, _ -> new ArrayList<>());
    }

    /// NaN if the program was not measured.
    double median(Program program) {
        double[] sorted = values(program).stream().mapToDouble(Double::doubleValue).sorted().toArray();
        return sorted.length == 0 ? Double.NaN : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /// raftd's median divided by etcd's.
    double ratio() {
        return median(Program.RAFTD) / median(Program.ETCD);
    }

    DoubleSummaryStatistics ratiosOfRounds() {
        List<Double> raftd = values(Program.RAFTD);
        List<Double> etcd = values(Program.ETCD);
        return IntStream.range(0, Math.min(raftd.size(), etcd.size())).mapToDouble(i -> raftd.get(i) / etcd.get(i)).summaryStatistics();
    }
}
