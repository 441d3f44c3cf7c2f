package io.althing.architecture.generated;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The generated lines of the simulator's module, which compiles the folder `src/simulation` of each
/// feature.
///
/// @param features the names of the features that have this folder
/// @param workloads their classes that implement `FeatureSimulation`
record SimulatorSections(List<String> features, List<String> workloads) {
    static SimulatorSections read(Path root) throws IOException {
        List<String> features = new ArrayList<>();
        List<String> workloads = new ArrayList<>();
        try (Stream<Path> folders = Files.list(root.resolve("features"))) {
            for (Path folder : folders.sorted().toList()) {
                Path sources = folder.resolve("src/simulation/java");
                if (Files.isDirectory(sources)) {
                    features.add(folder.getFileName().toString());
                    workloads.addAll(workloadsIn(sources));
                }
            }
        }
        return new SimulatorSections(features, workloads);
    }

    private static List<String> workloadsIn(Path sources) throws IOException {
        List<String> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                if (Files.readString(file).contains(" implements FeatureSimulation ")) {
                    String path = sources.relativize(file).toString();
                    classes.add(path.replace(".java", "").replace('/', '.'));
                }
            }
        }
        return classes;
    }

    List<String> dependencies() {
        return forEachFeature("""
                <dependency>
                  <groupId>io.althing</groupId>
                  <artifactId>althing-feature-NAME</artifactId>
                </dependency>""");
    }

    List<String> resources() {
        return forEachFeature(
                "<resource><directory>../../features/NAME/src/simulation/resources</directory></resource>");
    }

    List<String> sources() {
        return forEachFeature("<root>${project.basedir}/../../features/NAME/src/simulation/java</root>");
    }

    /// Appends new workloads and keeps the order of the others, because the run of a seed depends on it.
    String withCurrentWorkloads(String services) {
        Stream<String> kept = services.lines().filter(line -> line.startsWith("#") || workloads.contains(line));
        return String.join(
                        "\n", Stream.concat(kept, workloads.stream()).distinct().toList()) + "\n";
    }

    private List<String> forEachFeature(String template) {
        return features.stream()
                .flatMap(name -> template.replace("NAME", name).lines())
                .toList();
    }
}
