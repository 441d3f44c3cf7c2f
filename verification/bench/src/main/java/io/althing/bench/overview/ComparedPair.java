package io.althing.bench.overview;

import io.althing.bench.turn.LoadMeter;
import io.althing.bench.turn.TurnFigures;
import java.io.IOException;
import java.nio.file.Path;

/// One row of the overview: the same load on Althing and on another system.
///
/// @param name the row's name on the command line
/// @param title the row's title in the chart
/// @param load a sentence that describes the requests
/// @param ourGuarantee what Althing has done with the data when it responds, such as "synced by one
///     member"
/// @param guarantee what the other system has done with the data when it responds
/// @param members the number of Althing's members
/// @param version finds the version of the other system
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
    /// Creates a row whose requests are writes, so that Althing's guarantee follows from the number
    /// of members.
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
        /// Returns the system's name and version. It builds or downloads the system if necessary.
        ///
        /// @throws IOException if the system cannot run here; the message gives the reason
        String find() throws IOException;
    }

    interface Turn {
        /// Starts a new cluster in an empty folder, measures it, and stops it.
        TurnFigures run(Path folder, int members, LoadMeter meter) throws IOException;
    }

    /// One system's half of a row. If several rows have the same side, it is measured only once.
    ///
    /// @param isLong whether the measurement has the full length; otherwise a short warm part
    ///     directly follows the cold part
    /// @param hasOwnClient whether the other system needs a different client library than Althing
    record Side(Turn turn, boolean isLong, boolean hasOwnClient) {
        static Side ofAlthing(Turn turn) {
            return new Side(turn, true, false);
        }
    }
}
