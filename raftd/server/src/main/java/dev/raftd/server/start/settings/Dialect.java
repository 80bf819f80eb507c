package dev.raftd.server.start.settings;

import dev.raftd.server.base.exit.UsageException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The rules by which a command reads its settings: those of `raftd start`, or those of etcd.
public enum Dialect {
    RAFTD(new RaftdFlags()),
    ETCD(new EtcdFlags());

    /// Spelling and precedence.
    interface Syntax {
        /// Takes the settings from the front of the words, and stops at any other word.
        void readFlags(Deque<String> words, Sources into) throws UsageException;

        void readVariablesAndFile(Sources into) throws UsageException;

        /// The flags whose variables stand for a name; the first one that is set applies.
        List<String> variablesFor(String name);

        /// A whole number whose magnitude is at most `max`.
        long number(GivenValue given, long max) throws UsageException;
    }

    final Syntax syntax;

    Dialect(Syntax syntax) {
        this.syntax = syntax;
    }

    String variable(String flag) {
        return name() + "_" + flag.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /// The variables with this dialect's prefix, by the names of their flags. An empty variable is unset.
    List<GivenValue> variables(Map<String, String> environment) {
        List<GivenValue> variables = new ArrayList<>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (variable.startsWith(name() + "_") && !value.isEmpty()) {
                String flag = variable.substring(name().length() + 1).toLowerCase(Locale.ROOT).replace('_', '-');
                variables.add(new GivenValue(flag, value, GivenValue.SourceKind.VARIABLE, variable));
            }
        });
        return variables;
    }
}
