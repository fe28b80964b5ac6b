<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>rocketmq-nest</groupId>
  <artifactId>capture-golden</artifactId>
  <version>1</version>
  <packaging>jar</packaging>

  <properties>
    <!-- The classes under observation. -Drocketmq.version=5.3.3 captures the other set. -->
    <rocketmq.version>5.5.0</rocketmq.version>
    <golden.out>${project.build.directory}/golden</golden.out>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <!-- The broker brings common, remoting, store, filter and client with it. -->
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-broker</artifactId>
      <version>${rocketmq.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-namesrv</artifactId>
      <version>${rocketmq.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.rocketmq</groupId>
      <artifactId>rocketmq-client</artifactId>
      <version>${rocketmq.version}</version>
    </dependency>
  </dependencies>

  <build>
    <!-- One folder per version: classes compiled against one release must not meet the other. -->
    <directory>${project.basedir}/target/${rocketmq.version}</directory>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.13.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.3.1</version>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.5.0</version>
        <configuration>
          <executable>java</executable>
          <workingDirectory>${project.build.directory}</workingDirectory>
          <arguments>
            <!-- The index file names and the unique ids depend on the zone, the mapped files are unmapped by reflection. -->
            <argument>-Duser.timezone=UTC</argument>
            <argument>-Duser.home=${project.build.directory}/home</argument>
            <argument>-Dfile.encoding=UTF-8</argument>
            <argument>-Djava.io.tmpdir=${project.build.directory}/tmp</argument>
            <argument>--add-opens=java.base/java.nio=ALL-UNNAMED</argument>
            <argument>--add-opens=java.base/sun.nio.ch=ALL-UNNAMED</argument>
            <argument>--add-opens=java.base/java.lang=ALL-UNNAMED</argument>
            <argument>--add-opens=java.base/java.util=ALL-UNNAMED</argument>
            <argument>-classpath</argument>
            <classpath/>
            <argument>golden.Main</argument>
            <argument>${golden.out}</argument>
            <argument>${rocketmq.version}</argument>
          </arguments>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
