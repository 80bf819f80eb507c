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

  <artifactId>raftd-disk</artifactId>
  <description>A member's only way to its data, with the real and the simulated disk</description>

  <!-- A module of its own, because the simulation needs the daemon, and the daemon's tests need the simulated disk. -->
  <dependencies>
    <dependency><groupId>dev.raftd</groupId><artifactId>common</artifactId></dependency>
  </dependencies>
</project>
