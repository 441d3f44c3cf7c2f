package io.althing.bench.overview;

import io.althing.bench.turn.LoadMeter;
import io.althing.bench.turn.TurnFigures;
import java.io.IOException;
import java.nio.file.Path;

/// One row of the overview: the same load on Althing and on another system.
///
/// @param name on the command line
/// @param title in the chart
/// @param load a sentence about the requests
/// @param ourGuarantee what Althing has done with the data when it responds
/// @param guarantee the same for the other system
/// @param members of Althing
/// @param version of the other system
record ComparedPair(
        String name,
        String title,
        String load,
        String ourGuarantee,
        String guarantee,
        int members,
        Version version,
        Side ours,
        Side theirs) {
    /// A row whose requests are writes.
    ComparedPair(
            String name,
            String title,
            String load,
            String guarantee,
            int members,
            Version version,
            Side ours,
            Side theirs) {
        this(
                name,
                title,
                load,
                members == 1 ? "synced by one member" : "synced by two of three members",
                guarantee,
                members,
                version,
                ours,
                theirs);
    }

    interface Version {
        /// Builds or downloads the system if necessary.
        ///
        /// @throws IOException if it cannot run here, with the reason
        String find() throws IOException;
    }

    interface Turn {
        /// Starts a new cluster in an empty folder, measures it, and stops it.
        TurnFigures run(Path folder, int members, LoadMeter meter) throws IOException;
    }

    /// Rows that have the same side share its figures.
    ///
    /// @param isLong whether its turn has the full length; otherwise a short warm part follows the cold one
    /// @param hasOwnClient whether another system needs another client than Althing
    record Side(Turn turn, boolean isLong, boolean hasOwnClient) {
        static Side ofAlthing(Turn turn) {
            return new Side(turn, true, false);
        }
    }
}
