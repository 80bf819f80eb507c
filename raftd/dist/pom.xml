<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.raftd</groupId>
    <artifactId>raftd-parent</artifactId>
    <version>0.7.0</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>raftd-dist</artifactId>
  <packaging>pom</packaging>
  <description>Assembles target/dist, and writes target/packages</description>

  <properties><maven.install.skip>true</maven.install.skip></properties>

  <dependencies>
    <dependency><groupId>dev.raftd</groupId><artifactId>raftd-sim</artifactId></dependency>
    <dependency><groupId>dev.raftd</groupId><artifactId>raftctl</artifactId></dependency>
    <!-- Only for the packaging program in src/build/java. The exclusions keep the versions of the programs' own libraries. -->
    <dependency>
      <groupId>com.google.cloud.tools</groupId><artifactId>jib-core</artifactId><version>${jib.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>${jdeb.version}</version><scope>test</scope>
      <exclusions>
        <exclusion><groupId>org.apache.maven</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.codehaus.plexus</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.sonatype.plexus</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions><execution>
          <id>assemble</id><phase>package</phase>
          <goals><goal>exec</goal></goals>
          <configuration>
            <executable>${java.home}/bin/java</executable>
            <arguments>
              <argument>${jvm.short}</argument>
              <argument>-Dcross.jdk=${cross.jdk}</argument>
              <argument>${project.basedir}/src/assembly/Assemble.java</argument>
              <argument>${top.dir}</argument>
              <argument>${dist.dir}</argument>
              <argument>${skip.aot}</argument>
              <argument>${output.dir}</argument>
            </arguments>
          </configuration>
        </execution><execution>
          <id>packages</id><phase>${packages.phase}</phase>
          <goals><goal>exec</goal></goals>
          <configuration>
            <executable>${java.home}/bin/java</executable>
            <classpathScope>test</classpathScope>
            <arguments>
              <argument>${jvm.short}</argument>
              <argument>-Dcross.jdk=${cross.jdk}</argument>
              <argument>-Dcross.root=${cross.root}</argument>
              <argument>-cp</argument><classpath/>
              <argument>${project.basedir}/src/build/java/dev/raftd/packaging/Packages.java</argument>
              <argument>${top.dir}</argument>
              <argument>${dist.dir}</argument>
              <argument>${project.version}</argument>
              <argument>${project.build.outputTimestamp}</argument>
            </arguments>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The build runs these programs from their source, so only the linters compile them. -->
      <id>lint</id>
      <build><plugins><plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-compiler-plugin</artifactId>
        <executions><execution><id>default-testCompile</id><phase>test-compile</phase><goals><goal>testCompile</goal></goals></execution></executions>
      </plugin></plugins></build>
    </profile>
  </profiles>
</project>
